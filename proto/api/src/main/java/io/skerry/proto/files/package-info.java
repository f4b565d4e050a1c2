/// Atomic, durable and private changes to local files, and other access to the operating system,
/// for all modules. Start with {@link io.skerry.proto.files.DurableFiles}.
@NullMarked
package io.skerry.proto.files;

import org.jspecify.annotations.NullMarked;
