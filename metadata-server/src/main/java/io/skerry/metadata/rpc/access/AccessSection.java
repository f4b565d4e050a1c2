package io.skerry.metadata.rpc.access;

import io.skerry.proto.rpc.AccessDocument;

/// A part of the access document besides the accounts. Its methods run at the root group's leader,
/// on a thread that may block. This server may only follow the namespace's metadata group.
interface AccessSection {
  /// Adds this part. Equal states must yield equal bytes, because an unchanged document is not sent
  /// again. The whole document is encrypted for the partner.
  void export(AccessSource source, AccessDocument.Builder document);

  /// Applies this part of a verified and current document, after its accounts. Must be idempotent,
  /// and write nothing if nothing has changed.
  ///
  /// @return false if a part cannot be applied yet, to get the document again in a few seconds
  boolean apply(AccessTarget target, AccessDocument document);
}
