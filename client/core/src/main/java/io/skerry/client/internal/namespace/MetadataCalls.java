package io.skerry.client.internal.namespace;

import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.FileStatus;
import io.skerry.client.Links;
import io.skerry.client.PosixUser;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.Asker;
import io.skerry.client.internal.cache.Cacheable;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.cache.OwnChange;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.session.Mutation;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.session.Writers;
import io.skerry.client.internal.time.Pause;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.Behalf;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Queries and mutations about one path, with failures as users see them.
public final class MetadataCalls {
  /// Each refusal is an entry in the log.
  private static final long ALLOCATE_AGAIN_MILLIS = 1_500;

  private static final long NO_INODE = 0;

  private final MetadataRouter router;
  private final Sessions sessions;
  private final Optional<Delegations> delegations;
  private final Optional<Behalf> behalf;
  private final Asker asker;

  /// The delegations as far as he may use them: others have not asked for answers of some age.
  private final Optional<Delegations> memory;

  /// @param delegations answers from memory; empty: every question goes to the service
  public MetadataCalls(
      MetadataRouter router, Sessions sessions, Optional<Delegations> delegations) {
    this(router, sessions, delegations, Optional.empty());
  }

  private MetadataCalls(
      MetadataRouter router,
      Sessions sessions,
      Optional<Delegations> delegations,
      Optional<Behalf> behalf) {
    this.router = router;
    this.sessions = sessions;
    this.delegations = delegations;
    this.behalf = behalf;
    this.asker = new Asker(behalf);
    this.memory = delegations.filter(kept -> behalf.isEmpty() || kept.linearizable());
  }

  /// The same calls, those on files being made for somebody else.
  public MetadataCalls actingFor(PosixUser user) {
    Behalf other = new Behalf(user.uid(), user.gid(), user.groups());
    return new MetadataCalls(router, sessions, delegations, Optional.of(other));
  }

  /// Asks what may be answered from memory.
  public <Q extends Message, R extends Message> R query(
      RemotePath path, Cacheable<Q, R> kind, Q request) throws SkerryException {
    if (memory.isEmpty() || path.pinned()) {
      return query(path, kind.method(), request);
    }
    try {
      return memory.get().ask(path.namespace(), asker, kind, request);
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  /// The same for what callers change and write back: never an answer of some age.
  public <Q extends Message, R extends Message> R queryPresent(
      RemotePath path, Cacheable<Q, R> kind, Q request) throws SkerryException {
    return delegations.filter(Delegations::linearizable).isPresent()
        ? query(path, kind, request)
        : query(path, kind.method(), request);
  }

  /// Until when an answer of {@link #query} may be given again by somebody else; a moment that has
  /// passed if it may not.
  public long keptUntilNanos(RemotePath path, Message request, Message answer) {
    return memory.isEmpty()
        ? System.nanoTime()
        : memory.get().keptUntilNanos(path.namespace(), asker, request, answer);
  }

  /// Asks; safe to repeat.
  public <Q, R> R query(RemotePath path, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(path.namespace(), method, request, false, router.deadline(), behalf));
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  /// Changes something exactly once.
  ///
  /// @param subject what a failure is about
  public <Q, R> R mutate(
      RemotePath path,
      Supplier<String> subject,
      MethodDescriptor<Q, R> method,
      Function<RequestId, Q> request)
      throws SkerryException {
    Optional<OwnChange> own = memory.flatMap(kept -> kept.changing(asker, path, method));
    Function<RequestId, Q> telling = id -> request.apply(own.map(it -> it.on(id)).orElse(id));
    Mutation<Q, R> wanted = new Mutation<>(path.namespace(), method, telling, behalf);
    try {
      R reply = mutate(wanted, path.numbered().orElse(NO_INODE), subject);
      own.ifPresent(OwnChange::decided);
      return reply;
    } catch (SkerryException e) {
      own.filter(it -> e.errorCode() == ErrorCode.ALREADY_EXISTS).ifPresent(OwnChange::decided);
      throw e;
    }
  }

  /// Changes a file exactly once. If the client has locks on it, it is refused with LOCK_LOST when
  /// they are gone.
  public <Q, R> R mutateFile(
      RemotePath path, long inode, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Mutation<Q, R> wanted = new Mutation<>(path.namespace(), method, request, behalf);
    return mutate(wanted, inode, path::toString);
  }

  private <Q, R> R mutate(Mutation<Q, R> wanted, long inode, Supplier<String> subject)
      throws SkerryException {
    try {
      Optional<HeldLocks.Use> locks = sessions.heldLocks().use(wanted.scope(), inode);
      try {
        return sessions.mutate(wanted, locks, session -> {});
      } finally {
        locks.ifPresent(HeldLocks.Use::close);
      }
    } catch (CallFailedException e) {
      throw e.about(subject.get());
    } finally {
      changed(wanted.scope());
    }
  }

  /// Answers that were given until now, and are kept for their age only, are too old.
  public void changed(RemotePath path) {
    changed(path.namespace());
  }

  private void changed(String scope) {
    delegations.ifPresent(kept -> kept.changed(scope));
  }

  /// Whether a session, as far as this client knows, may still commit what it was given.
  public boolean lives(String namespace, long session) {
    return sessions.lives(namespace, session);
  }

  /// Those that the sessions tell of.
  public Writers writers() {
    return sessions.writers();
  }

  /// Returns if the client may rely on its locks on a file, if it has any.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    sessions.requireLocks(path, inode);
  }

  public Optional<Behalf> behalf() {
    return behalf;
  }

  /// Changes something exactly once; a failure is about the path.
  public <Q, R> R mutate(
      RemotePath path, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return mutate(path, path::toString, method, request);
  }

  /// The same for a change that asks for chunks: it waits for storage nodes that are down as for a
  /// leader (ADR 0131).
  public <Q, R> R allocate(
      RemotePath path, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Deadline deadline = router.deadline();
    Pause pause = new Pause(ALLOCATE_AGAIN_MILLIS);
    while (true) {
      try {
        return mutate(path, method, request);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_ENOUGH_COPIES) {
          throw e;
        }
        pause.take(deadline);
        if (deadline.isExpired() || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  /// States something about the client's session in a namespace, which is opened if there is none;
  /// safe to repeat.
  public <Q, R> R state(String namespace, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.state(namespace, method, request, Optional.empty());
    } catch (CallFailedException e) {
      throw e.about(namespace);
    }
  }

  /// Asks with the number of the client's session; safe to repeat.
  public <Q, R> R queryInSession(
      RemotePath path, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.state(path.namespace(), method, request, behalf);
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  /// Asks the leader of group 0.
  public <Q, R> R queryCluster(MethodDescriptor<Q, R> method, Q request) throws SkerryException {
    try {
      return router.call(new RoutedCall<>("", method, request, false, router.deadline()));
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Changes the cluster exactly once.
  public <Q, R> R mutateCluster(
      String subject, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate("", method, request);
    } catch (CallFailedException e) {
      throw e.about(subject);
    }
  }

  /// A change of the cluster whose refusal is a sentence of the service.
  public <Q, R> R administer(MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return administer("", method, request);
  }

  /// The same in the group of a namespace.
  public <Q, R> R administer(
      String namespace, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate(namespace, method, request);
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Returns the status of a file, from the cache if possible.
  ///
  /// @param rights without which it is refused: read 4, write 2, execute 1
  public FileStatus stat(RemotePath path, Links links, int rights) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(links)).setRights(rights).build();
    StatReply reply = query(path, Cacheable.STAT, request);
    return StatusTranslation.status(path, reply.getAttributes());
  }

  public Sessions sessions() {
    return sessions;
  }

  /// Returns the metadata cache, if there is one and this caller may use it.
  public Optional<Delegations> cache() {
    return memory;
  }

  public Asker asker() {
    return asker;
  }
}
