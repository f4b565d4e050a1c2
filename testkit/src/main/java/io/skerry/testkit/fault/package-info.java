/// Operating-system-level fault injection: clock skew, power failures, and hung or full disks.
@NullMarked
package io.skerry.testkit.fault;

import org.jspecify.annotations.NullMarked;
