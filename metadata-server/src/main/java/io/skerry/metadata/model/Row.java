package io.skerry.metadata.model;

/// A stored row. Its key is derived from its fields, so a put needs only the row.
///
/// Each row type has its own [Table]. Code that must handle every row type switches on the table,
/// which the compiler checks for exhaustiveness.
public interface Row {
  RowKey<?> key();
}
