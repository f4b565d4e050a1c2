/// The `java.nio.file` provider, which lets Java applications use Skerry through `Path.of(URI)` and
/// `Files`. It is discovered by `ServiceLoader` and depends only on the public client API. The
/// entry point is {@link io.skerry.client.nio.SkerryFileSystemProvider}.
@NullMarked
package io.skerry.client.nio;

import org.jspecify.annotations.NullMarked;
