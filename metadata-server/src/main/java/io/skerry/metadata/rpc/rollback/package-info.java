/// Issues and checks the progress tokens that prove a rollback (ADR 0055).
@NullMarked
package io.skerry.metadata.rpc.rollback;

import org.jspecify.annotations.NullMarked;
