package io.skerry.client.internal;

import io.skerry.client.FileLocks;
import io.skerry.client.LinkPolicy;
import io.skerry.client.OpenOutcome;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.BatchSender;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReaderHandle;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenFilesRequest;
import io.skerry.proto.rpc.OpenResult;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Opens many files for reading with few requests. After a request fails as a whole, the
/// namespace's remaining files fail immediately instead of each waiting for a timeout.
record BatchOpener(MetadataCalls calls, DataContext data, FileLocks locks) {

  /// Only very long paths reach it.
  private static final int MAX_REQUEST_BYTES = 256 << 10;

  private record Item(int index, RemotePath path) {}

  List<OpenOutcome> open(List<String> paths) {
    OpenOutcome[] outcomes = new OpenOutcome[paths.size()];
    Map<String, List<Item>> byNamespace = new LinkedHashMap<>();
    for (int i = 0; i < outcomes.length; i++) {
      try {
        RemotePath path = RemotePath.parse(paths.get(i));
        if (path.isClusterRoot()) {
          throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, paths.get(i));
        }
        byNamespace
            .computeIfAbsent(path.namespace(), any -> new ArrayList<>())
            .add(new Item(i, path));
      } catch (SkerryException e) {
        outcomes[i] = new OpenOutcome.Failed(e);
      }
    }
    byNamespace.values().forEach(items -> open(items, outcomes));
    return List.of(outcomes);
  }

  private void open(List<Item> items, OpenOutcome[] outcomes) {
    int done = 0;
    try {
      while (done < items.size()) {
        int end = Math.min(items.size(), done + BatchSender.MAX_ENTRIES);
        for (OpenResult result : send(items.subList(done, end))) {
          Item item = items.get(done++);
          outcomes[item.index()] = outcome(item.path(), result);
        }
      }
    } catch (SkerryException e) {
      for (Item item : items.subList(done, items.size())) {
        outcomes[item.index()] = new OpenOutcome.Failed(BatchSender.notSent(item.path(), e));
      }
    }
  }

  /// Returns the results for the leading files, at least one.
  private List<OpenResult> send(List<Item> items) throws SkerryException {
    OpenFilesRequest.Builder request = OpenFilesRequest.newBuilder();
    int bytes = 0;
    for (Item item : items) {
      OpenFileRequest file =
          data.calls().openRequest(item.path().reference(LinkPolicy.FOLLOW)).build();
      request.addFiles(file);
      bytes += file.getSerializedSize();
      if (bytes >= MAX_REQUEST_BYTES) {
        break;
      }
    }
    RemotePath first = items.get(0).path();
    List<OpenResult> results =
        calls
            .query(first, NamespaceServiceGrpc.getOpenFilesMethod(), request.build())
            .getResultsList();
    if (results.isEmpty() || results.size() > request.getFilesCount()) {
      throw first.failure(ErrorCode.INTERNAL, "the server returned the wrong number of results");
    }
    return results;
  }

  private OpenOutcome outcome(RemotePath path, OpenResult result) {
    try {
      ContentReader reader =
          ContentReader.of(data, path, reply(path, result), 0, /* leased= */ false);
      return new OpenOutcome.Opened(new ReaderHandle(reader, locks));
    } catch (SkerryException e) {
      return new OpenOutcome.Failed(e);
    }
  }

  private OpenFileReply reply(RemotePath path, OpenResult result) throws SkerryException {
    if (!result.hasError()) {
      return result.getFile();
    }
    ErrorCode code = ErrorCode.ofNumber(result.getError().getCode());
    if (code == ErrorCode.HANDLE_RETIRED) {
      return data.calls().open(path); // a single open replaces the handle
    }
    throw new CallFailedException(code, result.getError().getMessage(), /* mayHaveRun= */ false)
        .forPath(path.toString());
  }
}
