/// Contract tests that every front end must pass. {@link io.skerry.testkit.contract.FileContract}
/// and its subclasses exercise each operation and error through a {@link
/// io.skerry.testkit.contract.FileSystemAdapter}. A front end's test extends one of them and
/// supplies the adapter. The contracts must not depend on any front end's implementation.
@NullMarked
package io.skerry.testkit.contract;

import org.jspecify.annotations.NullMarked;
