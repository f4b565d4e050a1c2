package io.skerry.testkit.contract;

/// Symbolic and hard links.
public interface LinkAdapter {
  /// @param target stored verbatim and resolved relative to the link's directory
  void createSymbolic(String link, String target) throws AdapterException;

  String target(String link) throws AdapterException;

  void createHard(String link, String existing) throws AdapterException;
}
