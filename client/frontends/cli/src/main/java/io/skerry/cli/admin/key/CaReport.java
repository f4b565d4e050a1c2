package io.skerry.cli.admin.key;

import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.CaStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Prints the state of the certificate authority.
record CaReport(CaStatus ca) {
  void print(Terminal terminal, boolean json) {
    if (json) {
      terminal.json(ca);
      return;
    }
    String state =
        ca.retiresAt()
            .map(at ->
                at.isAfter(Instant.now())
                    ? "previous version accepted until " + at.truncatedTo(ChronoUnit.SECONDS)
                    : "previous version still accepted; see skerry health")
            .orElse("active");
    terminal.line("certificate authority: version " + ca.version() + ", " + state);
    if (!ca.pendingServers().isEmpty()) {
      terminal.line("servers not updated yet: " + String.join(", ", ca.pendingServers()));
    }
    if (!ca.pendingUsers().isEmpty()) {
      terminal.line("users without a new certificate: " + String.join(", ", ca.pendingUsers()));
    }
    if (!ca.issued().isEmpty()) {
      terminal.line("issued during the overlap (revoke any that you do not expect):");
      Table table = new Table("IDENTITY", "CERTIFICATES", "TOKENS", "REQUESTED FROM");
      for (CaStatus.Issued it : ca.issued()) {
        table.row(it.principal(), it.certificates(), it.tokens(), String.join(", ", it.sources()));
      }
      table.print(terminal);
    }
  }
}
