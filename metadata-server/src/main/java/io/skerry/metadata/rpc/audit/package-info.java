/// The audit log of denied calls, administrative changes and, optionally, file operations.
@NullMarked
package io.skerry.metadata.rpc.audit;

import org.jspecify.annotations.NullMarked;
