package io.skerry.proto.wire;

import io.skerry.proto.rpc.PackRangeInfo;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;

/// Converts [PackRange] to and from protobuf. Thread-safe.
public final class PackMessages {
  private PackMessages() {}

  public static PackRangeInfo toProto(PackRange range) {
    PackRangeInfo.Builder info = PackRangeInfo.newBuilder();
    info.getPackBuilder().setHigh(range.pack().high()).setLow(range.pack().low());
    return info.setStore(range.store()).setOffset(range.offset()).setLength(range.length()).build();
  }

  public static PackRange fromProto(PackRangeInfo info) {
    ChunkId pack = new ChunkId(info.getPack().getHigh(), info.getPack().getLow());
    return new PackRange(info.getStore(), pack, info.getOffset(), info.getLength());
  }
}
