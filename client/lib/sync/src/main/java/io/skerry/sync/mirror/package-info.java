/// Mirror links between clusters: pairing, the service, and changes of role.
@NullMarked
package io.skerry.sync.mirror;

import org.jspecify.annotations.NullMarked;
