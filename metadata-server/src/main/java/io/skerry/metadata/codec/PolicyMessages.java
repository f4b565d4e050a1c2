package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.stored.MirroredPolicyRow;
import java.util.Map;
import java.util.TreeMap;

/// Converts the policy that mirror links carry to and from protobuf.
public final class PolicyMessages {
  private PolicyMessages() {}

  /// Returns equal bytes for equal policies.
  public static ByteString toBytes(MirroredPolicy policy) {
    return message(policy).toByteString();
  }

  /// @throws IllegalArgumentException if the bytes or a value are invalid
  public static MirroredPolicy parse(ByteString bytes) {
    try {
      return policy(MirroredPolicyRow.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed message", e);
    }
  }

  static MirroredPolicyRow message(MirroredPolicy policy) {
    MirroredPolicyRow.Builder row = MirroredPolicyRow.newBuilder();
    policy.settings().texts().forEach((name, value) -> row.addSettings(name + '=' + value));
    return row.setUid(policy.uid())
        .setGid(policy.gid())
        .setRoles(NamespaceRows.row(policy.roles()))
        .build();
  }

  static MirroredPolicy policy(MirroredPolicyRow row) {
    Map<String, String> texts = new TreeMap<>();
    for (String setting : row.getSettingsList()) {
      int end = setting.indexOf('=');
      texts.put(setting.substring(0, Math.max(0, end)), setting.substring(end + 1));
    }
    return new MirroredPolicy(
        row.getUid(),
        row.getGid(),
        NamespaceRows.roles(row.getRoles()),
        NamespaceSettings.parse(texts));
  }
}
