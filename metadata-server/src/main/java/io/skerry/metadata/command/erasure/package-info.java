/// Commands for erasure coding: managing stripes, committing shards, dropping replicas and
/// transcoding.
@NullMarked
package io.skerry.metadata.command.erasure;

import org.jspecify.annotations.NullMarked;
