package io.skerry.client.data;

import static java.util.stream.Collectors.toSet;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.played.PlayedCluster;
import io.skerry.client.played.PlayedSessions;
import io.skerry.client.played.PlayedStorage.Mood;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.UncommittedCopies;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What the service is told of chunks that are not yet committed.
final class UploadsTest {
  private static final int CHUNK_BYTES = 256 * 1024;

  private final PlayedSessions sessions = new PlayedSessions(600);

  @Test
  void aSessionTellsWhereItsChunksLieUntilTheyAreCommittedEvenWhileItRests() throws Exception {
    sessions.rest(3_600_000);
    CreateOptions options = CreateOptions.defaults().withAllReceipts();
    try (PlayedCluster cluster = new PlayedCluster(sessions);
        FileWriter writer = cluster.skerry().files().create("/demo/file", options)) {
      cluster.storages().get(2).mood(Mood.FAILING);
      writer.write(new byte[3 * CHUNK_BYTES]);
      cluster.storages().get(2).mood(Mood.WELL);
      writer.write(new byte[3 * CHUNK_BYTES]);

      int before = sessions.renewed();
      await()
          .until(
              () ->
                  sessions.renewals().stream()
                          .skip(before)
                          .filter(RenewSessionRequest::getIdle)
                          .count()
                      > 1);
      assertEquals(Set.of(List.of(1, 2), List.of(1, 2, 3)), told());

      writer.sync();
      await().until(() -> told().isEmpty());
    }
  }

  private Set<List<Integer>> told() {
    return sessions.renewals().get(sessions.renewed() - 1).getUncommittedList().stream()
        .map(UncommittedCopies::getNodesList)
        .collect(toSet());
  }
}
