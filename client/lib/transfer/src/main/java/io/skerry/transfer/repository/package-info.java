/// Keeps downloads from making Git or Mercurial run commands (ADR 0069).
@NullMarked
package io.skerry.transfer.repository;

import org.jspecify.annotations.NullMarked;
