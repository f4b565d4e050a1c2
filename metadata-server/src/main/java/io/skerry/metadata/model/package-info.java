/// The data model of the metadata service: one immutable record per type of stored row. Independent
/// of storage, transport and clocks. This package defines rows, keys, tables and counters; each
/// sub-package holds the rows of one subject. Start with {@link
/// io.skerry.metadata.model.file.Inode}.
@NullMarked
package io.skerry.metadata.model;

import org.jspecify.annotations.NullMarked;
