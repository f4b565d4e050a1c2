/// Atomic, durable and private changes to local files, for all modules. Start with {@link
/// io.skerry.proto.files.DurableFiles}.
@NullMarked
package io.skerry.proto.files;

import org.jspecify.annotations.NullMarked;
