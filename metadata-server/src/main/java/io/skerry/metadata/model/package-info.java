/// The data model of the metadata service: one immutable record per type of stored row. Independent
/// of storage, transport and clocks. Start with {@link io.skerry.metadata.model.Inode}.
@NullMarked
package io.skerry.metadata.model;

import org.jspecify.annotations.NullMarked;
