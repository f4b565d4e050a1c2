package io.skerry.client.internal.namespace;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One page of a directory listing.
///
/// @param last the name after which the next page starts
/// @param locations storage locations by entry name, if requested and returned
public record DirectoryPage(
    List<FileStatus> entries,
    boolean hasMore,
    String last,
    Map<String, List<ContentLocation>> locations) {
  public DirectoryPage(List<FileStatus> entries, boolean hasMore, String last) {
    this(entries, hasMore, last, Map.of());
  }

  public static ListRequest.Builder request(RemotePath directory, String after) {
    return ListRequest.newBuilder()
        .setDirectory(directory.reference(LinkPolicy.FOLLOW))
        .setAfter(after);
  }

  public static DirectoryPage of(RemotePath directory, String after, ListReply reply) {
    List<FileStatus> entries = new ArrayList<>(reply.getEntriesCount());
    String prefix = directory + "/";
    String last = after;
    for (Entry entry : reply.getEntriesList()) {
      last = entry.getName();
      entries.add(FileStatusMapper.status(prefix.concat(last), last, entry.getAttributes()));
    }
    return new DirectoryPage(
        entries, reply.getMore() && !entries.isEmpty(), last, ListedLocations.of(reply));
  }
}
