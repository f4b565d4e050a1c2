/// Overload protection: limits on concurrent calls, message memory and failed authentication
/// attempts.
@NullMarked
package io.skerry.metadata.rpc.admission;

import org.jspecify.annotations.NullMarked;
