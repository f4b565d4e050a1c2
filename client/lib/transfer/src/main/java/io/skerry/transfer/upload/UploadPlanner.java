package io.skerry.transfer.upload;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.Sha256;
import io.skerry.transfer.cluster.ClusterStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds conflicts, and lets the sender recognize the files that it need not send again.
public record UploadPlanner(Skerry skerry, Parallel parallel) {
  /// The length of the pieces that the browser hashes; `PIECE_BYTES` in `upload-requests.js`.
  private static final int PIECE_BYTES = 16 << 20;

  /// @param offset where the piece to compare starts, in bytes
  public record Candidate(String path, long size, long offset) {}

  /// @param digest the SHA-256 of the piece, if the file is readable and has the candidate's size
  public record Existing(FileStatus status, Optional<String> digest) {}

  /// @param existing for each candidate, the entry that has its name
  /// @param versioned whether there is such an entry and its namespace keeps versions
  /// @param linked the paths of those entries that have a public link
  public record Plan(List<Optional<Existing>> existing, boolean versioned, List<String> linked) {}

  /// Thread-safe. Reads up to one piece of each existing file that has the candidate's size.
  public Plan plan(List<Candidate> candidates) throws IOException {
    List<Optional<Existing>> existing = parallel.map(candidates, this::find);
    Optional<Existing> any = existing.stream().flatMap(Optional::stream).findAny();
    if (any.isEmpty()) {
      return new Plan(existing, false, List.of());
    }
    String namespace = any.get().status().path().split("/", -1)[1];
    boolean versioned = skerry.cluster().namespace(namespace).get(NamespaceSetting.VERSIONS) > 0;
    return new Plan(existing, versioned, linked(existing));
  }

  private List<String> linked(List<Optional<Existing>> existing) throws SkerryException {
    Map<String, Set<String>> byFolder = new HashMap<>();
    List<String> linked = new ArrayList<>();
    for (Existing file : existing.stream().flatMap(Optional::stream).toList()) {
      String path = file.status().path();
      String folder = path.substring(0, path.lastIndexOf('/'));
      if (file.status().isRegular() && !byFolder.containsKey(folder)) {
        byFolder.put(folder, new ClusterStore(skerry).audience(folder).linkedFiles());
      }
      if (byFolder.getOrDefault(folder, Set.of()).contains(path)) {
        linked.add(path);
      }
    }
    return linked;
  }

  /// Leaves it to the upload to report an invalid name or a refusal, which fails only that file.
  private Optional<Existing> find(Candidate candidate) throws IOException {
    Optional<Existing> found = Optional.empty();
    try {
      FileStatus status = skerry.files().stat(UploadRules.exact(candidate.path()));
      found = Optional.of(new Existing(status, Optional.empty()));
      return status.isRegular() && status.size() == candidate.size()
          ? Optional.of(digest(status, candidate.offset()))
          : found;
    } catch (SkerryException e) {
      UploadRules.rethrowIfTemporary(e);
      return found;
    }
  }

  private Existing digest(FileStatus file, long offset) throws IOException {
    try (FileReader reader = skerry.files().open(PinnedPath.of(file));
        InputStream in = reader.stream(offset, PIECE_BYTES)) {
      MessageDigest sha256 = Sha256.newDigest();
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
      return new Existing(reader.status(), Optional.of(HexFormat.of().formatHex(sha256.digest())));
    }
  }
}
