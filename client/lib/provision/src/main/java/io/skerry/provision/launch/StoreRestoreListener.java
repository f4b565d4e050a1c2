package io.skerry.provision.launch;

/// Receives the progress of a restore from an external store.
public interface StoreRestoreListener {
  /// Called when the backup has been selected, before its metadata is downloaded.
  void started(BackupDescription backup);

  /// Called with one line for each setting that the new servers cannot satisfy.
  void warning(String line);
}
