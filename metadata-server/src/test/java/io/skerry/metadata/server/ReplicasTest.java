package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What an administrator may do on a full disk.
final class ReplicasTest {
  private static boolean taken(Optional<VoterLiveness> founders) {
    Command create =
        new CreateNamespace(
            Scene.ADMIN, "lake", "", "", 0, new Namespace.Policy(0, 0, 0, 0), Scene.KEY, founders);
    return Replicas.isAllowedWhenFull(0, new Submission(Scene.ADMIN, Optional.empty(), create));
  }

  @Test
  void aNamespaceIsMadeButNoGroup() {
    assertTrue(taken(Optional.empty()));
    assertFalse(taken(Optional.of(new VoterLiveness(List.of(), List.of()))));
  }
}
