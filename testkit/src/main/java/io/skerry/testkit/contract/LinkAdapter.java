package io.skerry.testkit.contract;

/// Symbolic and hard links.
public interface LinkAdapter {
  /// @param target stored verbatim and resolved relative to the link's directory
  void makeSymbolic(String link, String target) throws AdapterException;

  String target(String link) throws AdapterException;

  void makeHard(String link, String existing) throws AdapterException;
}
