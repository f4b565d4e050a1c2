package io.skerry.mirror.link;

import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.Partners;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.SnapshotOriginal;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.namespace.MirrorSide;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// A client's access to one row of a link. Thread-safe. Calls that return the row run one at a
/// time, so an older response never replaces a newer one.
public final class LinkSide {
  private static final int MAX_ATTEMPTS = 20;

  private final Skerry client;
  private final Mirrors mirrors;
  private final String namespace;
  private final String id;
  private volatile AccountTranslation accounts = AccountTranslation.NONE;
  private volatile Optional<MirrorLink> cached = Optional.empty();

  public LinkSide(Skerry client, String namespace, String id) {
    this.client = client;
    this.mirrors = client.cluster().mirrors();
    this.namespace = namespace;
    this.id = id;
  }

  public Skerry client() {
    return client;
  }

  public MirrorSide tree() {
    return new MirrorSide(client, namespace, accounts);
  }

  /// Sets how [#tree] translates owners and ACL entries.
  public void translateWith(AccountTranslation translation) {
    accounts = translation;
  }

  public MirroredAccess access() {
    return client.cluster().mirroredAccess();
  }

  /// Returns the row of the last response, without blocking.
  public Optional<MirrorLink> cached() {
    return cached;
  }

  public MirrorLink row() {
    return cached.orElseThrow();
  }

  private MirrorLink remember(MirrorLink row) {
    cached = Optional.of(row);
    return row;
  }

  public synchronized MirrorLink refresh() throws SkerryException {
    return remember(mirrors.get(namespace, id));
  }

  public synchronized MirrorLink acquire() throws SkerryException {
    return remember(mirrors.acquire(namespace, id));
  }

  public synchronized MirrorLink acquire(String service) throws SkerryException {
    return remember(mirrors.acquire(namespace, id, service));
  }

  public synchronized MirrorLink update(MirrorLink changed) throws SkerryException {
    return remember(mirrors.update(changed));
  }

  public synchronized MirrorLink update(MirrorLink changed, byte[] partnerRole)
      throws SkerryException {
    return remember(mirrors.update(changed, partnerRole));
  }

  public byte[] stateRole() throws SkerryException {
    return mirrors.stateRole(namespace, id);
  }

  /// Computes a changed row, or refuses the change.
  public interface Change {
    MirrorLink apply(MirrorLink row) throws IOException;
  }

  /// Applies a change to the current row, and repeats that if another client changed it first.
  public MirrorLink modify(Change change) throws IOException {
    for (int attempt = 1; ; attempt++) {
      MirrorLink row = refresh();
      MirrorLink changed = change.apply(row);
      try {
        return changed.equals(row) ? row : update(changed);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// Ends a request unless it has been replaced or has ended.
  public void finish(Request request, Request.State state, String result) throws IOException {
    modify(row -> Requests.with(row, request, state, result));
  }

  public synchronized void commit(MirrorRecoveryPoint point, Set<String> retained)
      throws SkerryException {
    remember(mirrors.commitRecoveryPoint(namespace, id, point, retained));
  }

  public Partners.Description describeSite(String knownDigest) throws SkerryException {
    return client.cluster().partners().describe(namespace, id, knownDigest);
  }

  public void updatePartner(String statement) throws SkerryException {
    client.cluster().partners().update(namespace, id, statement);
  }

  public void report(MirrorReport report) throws SkerryException {
    mirrors.report(namespace, id, report);
  }

  public MirrorRecoveryPoint createSnapshot(Set<String> retained) throws SkerryException {
    return mirrors.createSnapshot(namespace, id, retained);
  }

  public List<SnapshotStatus> snapshots() throws SkerryException {
    return client.files().snapshots().list(namespace);
  }

  public boolean hasSnapshot(String name) throws SkerryException {
    return snapshots().stream().anyMatch(it -> it.name().equals(name));
  }

  public void copySnapshot(SnapshotOriginal original) throws SkerryException {
    mirrors.copySnapshot(namespace, id, original);
  }

  public void followSnapshots(List<SnapshotOriginal> originals) throws SkerryException {
    mirrors.followSnapshots(namespace, id, originals);
  }

  /// Takes an ordinary snapshot, which the service cannot delete, unless it has already done so.
  public void preserve(String name) throws SkerryException {
    if (client.files().snapshots().list(namespace).stream()
        .noneMatch(it -> it.name().equals(name) && MirrorAccount.parse(it.creator()).isPresent())) {
      client.files().snapshots().create(namespace, name);
    }
  }

  /// Returns whether the live tree differs from a snapshot.
  public boolean differsFrom(MirrorRecoveryPoint point) throws IOException {
    try {
      return client
          .files()
          .snapshots()
          .diff(namespace, point.snapshot(), Optional.empty())
          .hasNext();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  public void delete() throws SkerryException {
    mirrors.delete(namespace, id);
  }
}
