package io.skerry.testkit.contract;

/// Symbolic and hard links.
public interface LinkAdapter {
  /// @param target as the link shall have it: from the link's directory
  void makeSymbolic(String link, String target) throws AdapterException;

  String target(String link) throws AdapterException;

  void makeHard(String link, String existing) throws AdapterException;
}
