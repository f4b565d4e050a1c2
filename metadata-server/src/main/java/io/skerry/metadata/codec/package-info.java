/// Serializes rows and Raft log entries. The switches are exhaustive, so a row type without a codec
/// does not compile. Unreadable input raises {@link io.skerry.metadata.codec.CodecException}. Start
/// with {@link io.skerry.metadata.codec.RowCodec}.
@NullMarked
package io.skerry.metadata.codec;

import org.jspecify.annotations.NullMarked;
