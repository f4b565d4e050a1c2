package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIOException;
import org.junit.jupiter.api.Test;

/// Tests that the optimized path conversions match Hadoop's own.
final class ClusterPathsTest {
  private static final URI CLUSTER = URI.create("skerry://some-cluster");
  private static final List<String> PATHS =
      List.of("/", "/a", "/a/b c", "/a:b/c:d", "/50%", "/%41%2F", "/a?b#c", "/ä/[名]*", "/.a/..b");

  @Test
  void fromNormalizedMatchesHadoop() throws IOException {
    for (String root : List.of("/", "/demo/in")) {
      ClusterPaths paths = new ClusterPaths(CLUSTER, root);
      for (String path : PATHS) {
        String clusterPath = paths.toClusterPath(new Path(null, null, path));
        assertSamePath(paths.toHadoopPath(clusterPath), paths.fromNormalized(clusterPath));
      }
    }
    assertThrows(
        PathIOException.class, () -> new ClusterPaths(CLUSTER, "/a").fromNormalized("/ab/c"));
  }

  @Test
  void siblingMatchesHadoop() throws IOException {
    ClusterPaths paths = new ClusterPaths(CLUSTER, "/demo");
    for (String other : PATHS.subList(1, PATHS.size())) {
      for (String name : List.of("day=1.part-0_Z", "...", ".a", "a:b", "a b", "%41", "a?#", "ä")) {
        String clusterPath = "/demo" + other.substring(0, other.lastIndexOf('/') + 1) + name;
        assertSamePath(
            paths.toHadoopPath(clusterPath),
            paths.sibling(paths.fromNormalized("/demo" + other), clusterPath, name));
      }
    }
  }

  @Test
  void tryQualifyMatchesHadoop() {
    ClusterPaths paths = new ClusterPaths(CLUSTER, "/");
    for (String text : PATHS.subList(1, PATHS.size())) {
      Path path = new Path(text);
      assertSamePath(path.makeQualified(CLUSTER, path), paths.tryQualify(path).orElseThrow());
    }
    for (String other : List.of("a/b", "skerry:///a", "//elsewhere/a", "/a/.", "/")) {
      assertEquals(Optional.empty(), paths.tryQualify(new Path(other)));
    }
  }

  private static void assertSamePath(Path expected, Path path) {
    assertEquals(expected, path);
    assertEquals(expected.hashCode(), path.hashCode());
    assertEquals(expected.toUri().toString(), path.toUri().toString());
  }
}
