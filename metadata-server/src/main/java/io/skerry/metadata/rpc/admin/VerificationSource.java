package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.backup.BackupVerifier;
import io.skerry.proto.rpc.BackupDamage;
import io.skerry.proto.rpc.VerifyBackupReply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Verifies a backup on its own thread, since a store may be slower than any request's deadline.
/// The pages report the progress and, at the end, the damage. Never blocks.
final class VerificationSource implements ServerCursors.Source<VerifyBackupReply> {
  private static final int PAGE_SIZE = 1_000;

  private final BackupVerifier verifier;
  private final FutureTask<List<BackupVerifier.Damage>> task;
  private int sent;
  private boolean finished;

  VerificationSource(BackupVerifier verifier) {
    this.verifier = verifier;
    this.task = new FutureTask<>(verifier::run);
    Thread.ofPlatform().name("backup-verifier").daemon().start(task);
  }

  @Override
  public VerifyBackupReply next() {
    VerifyBackupReply.Builder reply = VerifyBackupReply.newBuilder();
    if (task.state() == Future.State.FAILED) {
      finished = true;
      Throwable failure = task.exceptionNow();
      reply.setFailure(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    } else if (task.state() == Future.State.SUCCESS) {
      List<BackupVerifier.Damage> all = task.resultNow();
      all.stream().skip(sent).limit(PAGE_SIZE).forEach(it -> reply.addDamage(toProto(it)));
      sent += reply.getDamageCount();
      finished = sent == all.size();
    }
    return reply.setPacks(verifier.packs()).setBytes(verifier.bytes()).setLast(finished).build();
  }

  private static BackupDamage toProto(BackupVerifier.Damage damage) {
    BackupDamage.Builder message =
        BackupDamage.newBuilder()
            .setNamespace(damage.namespace())
            .setDescription(damage.description());
    damage.pack().ifPresent(it -> message.getPackBuilder().setHigh(it.high()).setLow(it.low()));
    return message.build();
  }

  @Override
  public boolean isFinished() {
    return finished;
  }

  @Override
  public void close() {
    task.cancel(/* mayInterruptIfRunning= */ true);
  }
}
