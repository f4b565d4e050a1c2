/// The Hadoop connector, implementing the `FileSystem` and `FileContext` APIs on the public client
/// API. Hadoop itself is provided by the application. The entry point is {@link SkerryFileSystem}.
@NullMarked
package io.skerry.hadoop;

import org.jspecify.annotations.NullMarked;
