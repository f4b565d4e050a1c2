package io.skerry.proto.wire;

import io.skerry.proto.rpc.GroupMappingInfo;
import io.skerry.proto.rpc.ProviderSettingsInfo;
import io.skerry.proto.types.ProviderSettings;
import java.time.Duration;

/// Converts the settings of an identity provider to and from protobuf.
public final class ProviderMessages {
  private ProviderMessages() {}

  public static ProviderSettingsInfo message(ProviderSettings settings) {
    ProviderSettings.Mapping mapping = settings.mapping();
    var message =
        ProviderSettingsInfo.newBuilder()
            .setIssuer(settings.issuer())
            .setClientId(settings.clientId())
            .setCaCertificates(settings.caCertificates())
            .addAllScopes(settings.scopes())
            .setGroupsClaim(mapping.claim())
            .setAdmission(mapping.admission())
            .addAllAdmins(mapping.admins())
            .addAllOperators(mapping.operators())
            .setLeaseMillis(settings.lease().toMillis());
    for (ProviderSettings.Group it : mapping.groups()) {
      message.addGroups(GroupMappingInfo.newBuilder().setValue(it.value()).setGroup(it.group()));
    }
    return message.build();
  }

  public static ProviderSettings settings(ProviderSettingsInfo message) {
    return new ProviderSettings(
        message.getIssuer(),
        message.getClientId(),
        message.getCaCertificates(),
        message.getScopesList(),
        new ProviderSettings.Mapping(
            message.getGroupsClaim(),
            message.getAdmission(),
            message.getGroupsList().stream()
                .map(it -> new ProviderSettings.Group(it.getValue(), it.getGroup()))
                .toList(),
            message.getAdminsList(),
            message.getOperatorsList()),
        Duration.ofMillis(message.getLeaseMillis()));
  }
}
