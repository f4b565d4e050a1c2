/// Converts between protobuf messages and the types in the `chunk` package. Payloads are wrapped,
/// never copied.
@NullMarked
package io.skerry.storage.codec;

import org.jspecify.annotations.NullMarked;
