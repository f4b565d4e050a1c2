package io.skerry.cli.admin.workload;

import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.S3GatewayAddress;
import io.skerry.client.admin.WorkloadStatus;
import io.skerry.client.config.TokenAccess;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.proto.types.WorkloadClaims;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// Prints what a workload needs: part of a pod's specification for a Kubernetes service account,
/// and otherwise environment variables.
final class WorkloadSettings {
  private static final String SERVICE_ACCOUNT = "system:serviceaccount:[^:]+:[^:]+";
  private static final String DIRECTORY = "/var/run/secrets/skerry";

  private WorkloadSettings() {}

  static void print(Terminal terminal, ClusterAdmin cluster, CredentialStatus binding, boolean json)
      throws IOException {

    if (json) {
      terminal.json(binding);
      return;
    }
    WorkloadClaims claims = binding.workload().orElseThrow().claims();
    terminal.line(
        "# Binding %s: %s acts as %s".formatted(binding.id(), claims.subject(), binding.user()));
    terminal.line("# Issuer: " + claims.issuer());
    if (cluster.credentials().s3Gateway().flatMap(S3GatewayAddress::certificate).isPresent()) {
      terminal.line(
          "# For S3, also set AWS_CA_BUNDLE to a copy of the file from: skerry s3 certificate");
    }
    if (claims.subject().matches(SERVICE_ACCOUNT)) {
      pod(binding, claims).lines().forEach(terminal::line);
    } else {
      terminal.line("# Write a token with the audience " + claims.audience() + " to token.jwt.");
      variables(binding, "")
          .forEach((name, value) ->
              terminal.line(
                  value.isEmpty()
                      ? "export " + name + "=\"$PWD/token.jwt\""
                      : ShellCommand.export(name, value)));
    }
  }

  private static Map<String, String> variables(CredentialStatus binding, String tokenFile) {
    WorkloadStatus workload = binding.workload().orElseThrow();
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(TokenAccess.WORKLOAD_VARIABLE, workload.address());
    variables.put(TokenAccess.WORKLOAD_FILE_VARIABLE, tokenFile);
    // Without an endpoint, SDKs would send the token to Amazon.
    if (workload.s3Endpoint().isPresent()) {
      variables.put("AWS_ENDPOINT_URL", workload.s3Endpoint().get());
      variables.put("AWS_REGION", "us-east-1");
      variables.put("AWS_ROLE_ARN", TemporaryKey.roleArn(binding.user()));
      variables.put("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile);
    }
    return variables;
  }

  private static String pod(CredentialStatus binding, WorkloadClaims claims) {
    StringBuilder environment = new StringBuilder();
    variables(binding, DIRECTORY + "/token")
        .forEach((name, value) ->
            environment.append("        - {name: %s, value: %s}%n".formatted(name, quote(value))));
    return """
    spec:
      serviceAccountName: %s
      containers:
        - name: main
          env:
    %s      volumeMounts:
            - {name: skerry, mountPath: %s, readOnly: true}
      volumes:
        - name: skerry
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: %s}
    """
        .formatted(
            quote(claims.subject().replaceFirst(".*:", "")),
            environment,
            DIRECTORY,
            quote(claims.audience()));
  }

  private static String quote(String value) {
    return "'" + value.replace("'", "''") + "'";
  }
}
