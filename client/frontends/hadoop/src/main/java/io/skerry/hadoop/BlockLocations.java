package io.skerry.hadoop;

import io.skerry.client.ContentLocation;
import io.skerry.client.ContentLocation.StorageNode;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.security.AccessControlException;

/// Reports data locality to schedulers, with storage nodes as hosts and their sites as the
/// topology. Adjacent extents on the same nodes are merged into one block.
final class BlockLocations {
  private final FileSystem files;

  BlockLocations(FileSystem files) {
    this.files = files;
  }

  /// Returns the locations of a byte range; empty if the caller may not read the file or it has
  /// been deleted.
  BlockLocation[] of(String path, long start, long length) throws IOException {
    try (FileReader reader = HadoopExceptions.call(() -> files.open(path))) {
      return of(HadoopExceptions.call(() -> reader.locations(start, length)));
    } catch (AccessControlException | FileNotFoundException e) {
      return new BlockLocation[0];
    }
  }

  static BlockLocation[] of(List<ContentLocation> extents) {
    List<BlockLocation> blocks = new ArrayList<>();
    for (int i = 0; i < extents.size(); i++) {
      ContentLocation extent = extents.get(i);
      if (i > 0 && extents.get(i - 1).nodes().equals(extent.nodes())) {
        BlockLocation last = blocks.get(blocks.size() - 1);
        last.setLength(last.getLength() + extent.length());
      } else {
        blocks.add(block(extent));
      }
    }
    return blocks.toArray(new BlockLocation[0]);
  }

  private static BlockLocation block(ContentLocation extent) {
    List<StorageNode> nodes = extent.nodes();
    String[] names = nodes.stream().map(StorageNode::address).toArray(String[]::new);
    String[] hosts = nodes.stream().map(node -> host(node.address())).toArray(String[]::new);
    String[] topology =
        nodes.stream().map(node -> '/' + node.site() + '/' + node.address()).toArray(String[]::new);
    return new BlockLocation(names, hosts, topology, extent.position(), extent.length());
  }

  private static String host(String address) {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? address : address.substring(0, colon).replace("[", "").replace("]", "");
  }
}
