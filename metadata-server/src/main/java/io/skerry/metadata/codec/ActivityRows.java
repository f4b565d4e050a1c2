package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.Activity;
import io.skerry.proto.stored.ActivityRow;
import io.skerry.proto.types.CredentialKind;
import java.util.Optional;

/// Converts [Activity] rows to and from their messages.
final class ActivityRows {
  private ActivityRows() {}

  static MessageLite message(Activity r) {
    return ActivityRow.newBuilder()
        .setHolder(r.holder())
        .setKind(r.kind().map(CredentialKind::number).orElse(0))
        .setCredentialId(r.credentialId())
        .setAtMillis(r.atMillis())
        .build();
  }

  static Activity activity(ActivityRow r) {
    return new Activity(
        r.getHolder(),
        Optional.of(r.getKind()).filter(it -> it != 0).map(CredentialKind::ofNumber),
        r.getCredentialId(),
        r.getAtMillis());
  }
}
