package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.SampleRows;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.store.Pack;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that a restore preserves names and data but invalidates the sessions and capabilities of
/// the previous incarnation.
class RestoredRowsTest {
  private static final long INCARNATION = 0xabcdef999999L;

  private static final long EXPIRES_AT_MILLIS = 1_800_000_000_000L;

  private final RestoredRows transformer = new RestoredRows(INCARNATION, 7, EXPIRES_AT_MILLIS);

  private <R extends Row> List<Row> restored(Class<R> type) {
    return SampleRows.ALL.stream()
        .filter(type::isInstance)
        .flatMap(row -> transformer.transform(row).stream())
        .toList();
  }

  @Test
  void dentriesAndExtentsArePreserved() {
    assertEquals(
        SampleRows.ALL.stream().filter(Dentry.class::isInstance).toList(), restored(Dentry.class));
    assertEquals(
        SampleRows.ALL.stream().filter(Extent.class::isInstance).toList(), restored(Extent.class));
  }

  @Test
  void accountsKeepTheirLeasesButNotTheirRefreshTokens() {
    assertEquals(1, restored(IdentityProvider.class).size());
    ProviderAccount account = (ProviderAccount) restored(ProviderAccount.class).getFirst();
    assertEquals(new ProviderAccount.Lease(7, List.of("eng"), ""), account.lease());
  }

  @Test
  void clusterKeepsItsNameWithNewIncarnation() {
    ClusterIdentity cluster = (ClusterIdentity) restored(ClusterIdentity.class).get(0);
    assertEquals(INCARNATION, cluster.incarnation());
    assertEquals("skerry-test", cluster.cluster());
  }

  @Test
  void fileVersionsIssuedAfterBackupAreNotReused() {
    for (Row row : restored(Inode.class)) {
      Inode inode = (Inode) row;
      boolean file = inode.id().equals(new InodeId(17));
      assertEquals(file ? RestoredRows.GAP + 9 : inode.version(), inode.version());
      assertFalse(file && inode.extendsVersion(inode.version() - 1));
    }
  }

  @Test
  void sessionAndUidCountersSkipAhead() {
    Row sessions = new Counter(Counter.Kind.SESSION, 0, 5);
    Row users = new Counter(Counter.Kind.UID, 0, 1_001);
    assertEquals(
        Optional.of(new Counter(Counter.Kind.SESSION, 0, RestoredRows.GAP + 5)),
        transformer.transform(sessions));
    assertEquals(
        Optional.of(new Counter(Counter.Kind.UID, 0, 2_001)), transformer.transform(users));
  }

  @Test
  void sessionOwnersChunkAllocationsAndGarbageAreDropped() {
    assertTrue(
        restored(Session.class).stream().allMatch(row -> ((Session) row).principal().isEmpty()));
    assertEquals(List.of(), restored(Allocation.class));
    assertEquals(List.of(), restored(Garbage.class));
    Row handle = Allocation.handle(7, 3, new InodeId(17));
    assertEquals(Optional.of(handle), transformer.transform(handle));
    Row chunk = new Allocation(7, ChunkId.of(1, 1, 1), 3, 1, 1);
    assertEquals(Optional.empty(), transformer.transform(chunk));
  }

  @Test
  void restoredBackupIsRetained() {
    Backup backup = (Backup) restored(Backup.class).get(0);
    assertEquals(EXPIRES_AT_MILLIS, backup.expiresAtMillis());
    assertTrue(backup.complete());
  }

  @Test
  void deadChunksAreDropped() {
    assertEquals(List.of(), restored(RetainedChunk.class));
    assertEquals(Optional.empty(), transformer.transform(SampleRows.CHUNK_ROW.withLiveBytes(0)));
    assertEquals(Optional.of(SampleRows.CHUNK_ROW), transformer.transform(SampleRows.CHUNK_ROW));
  }

  @Test
  void unfinishedUploadsAreDropped() {
    Pack pack = new Pack(ChunkId.of(1, 1, 1), 1, 1, Pack.State.STORED, Pack.Content.NONE, 0, 0);
    assertEquals(Optional.of(pack), transformer.transform(pack));
    assertEquals(Optional.empty(), transformer.transform(pack.withState(Pack.State.UPLOADING, 0)));
  }

  @Test
  void shareLinksReturnButAccessTokensDoNot() {
    List<CredentialKind> kinds =
        restored(Credential.class).stream().map(row -> ((Credential) row).kind()).toList();
    assertTrue(kinds.contains(CredentialKind.LINK));
    assertFalse(kinds.contains(CredentialKind.TOKEN));
  }

  @Test
  void capabilitySecretsAreDropped() {
    assertEquals(List.of(), restored(Secret.class));
  }

  @Test
  void allMembersAreMarkedBackfilling() {
    for (Row row : restored(PlacementGroup.class)) {
      PlacementGroup group = (PlacementGroup) row;
      for (PlacementGroup.Member member : group.members()) {
        assertEquals(PlacementGroup.State.BACKFILLING, member.state());
        assertEquals(group.epoch(), member.since());
      }
    }
  }
}
