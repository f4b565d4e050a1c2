package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Declares all existing file keys of a namespace old, superseding any earlier re-encryption.
///
/// @param keyVersion the oldest namespace key version that may wrap a new file key
public record StartReencryption(long nowMillis, Caller caller, int namespace, int keyVersion)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.RETRY);
    if (row.keyVersion() < keyVersion) {
      throw new RejectedException(
          ErrorCode.RETRY, "The metadata group has not received the new namespace key yet");
    }
    if (row.isErased()) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    state.put(
        new Reencryption(
            namespace,
            state.counter(Counter.Kind.FILE_KEY, namespace),
            nowMillis,
            new Reencryption.Unscanned(0, state.counter(Counter.Kind.INODE, namespace)),
            state.counter(Counter.Kind.BYTES_LIVE, namespace),
            /* rewrittenBytes= */ 0,
            state.get(Reencryption.key(namespace)).map(Reencryption::pendingFiles).orElse(0L),
            state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE).newest()));
    return Outcome.done();
  }
}
