package io.skerry.client.internal.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.skerry.proto.rpc.DiffSnapshotsReply;
import io.skerry.proto.rpc.DifferenceInfo;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class PagedDiffTest {
  @Test
  void continuesAcrossPagesAndDropsRepeatedInodes() throws Exception {
    Iterator<List<DifferenceInfo>> pages =
        List.<List<DifferenceInfo>>of(
                List.of(found(9, 5, "/a")),
                List.of(),
                List.of(found(9, 5, "/b"), found(3, 5, "/a")),
                List.of(found(3, 5, "/b"), found(3, 69, "/c")))
            .iterator();
    List<String> paths = new ArrayList<>();
    new PagedDiff(
            "/ns",
            cursor ->
                DiffSnapshotsReply.newBuilder()
                    .addAllDifferences(pages.next())
                    .setCursor(ByteString.copyFromUtf8(pages.hasNext() ? "more" : ""))
                    .build())
        .forEachRemaining(change -> paths.add(change.path()));
    assertEquals(List.of("/ns/a", "/ns/b", "/ns/c"), paths);
  }

  private static DifferenceInfo found(long generation, long inode, String path) {
    return DifferenceInfo.newBuilder()
        .setIndexGeneration(generation)
        .setIndexInode(inode)
        .setTypeValue(FileType.REGULAR.number())
        .setPath(path)
        .build();
  }
}
