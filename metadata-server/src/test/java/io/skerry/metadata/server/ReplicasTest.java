package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests which administrative commands are allowed when the disk is full.
final class ReplicasTest {
  private static boolean isAllowed(boolean dedicated) {
    Command create =
        new CreateNamespace(
            MetadataFixture.ADMIN,
            "lake",
            "",
            "",
            0,
            0,
            0,
            MetadataFixture.KEY,
            NamespaceUpdates.NO_HISTORY,
            /* dedicatedGroup= */ dedicated,
            NamespaceUpdates.NO_SERVERS,
            NamespaceRole.WRITER);
    return Replicas.isAllowedWhenFull(
        0, new Submission(MetadataFixture.ADMIN, Optional.empty(), create));
  }

  @Test
  void allowsNewNamespaceButNotNewMetadataGroup() {
    assertTrue(isAllowed(false));
    assertFalse(isAllowed(true));
  }
}
