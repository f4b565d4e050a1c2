/// Mirror links between clusters: pairing, the service, and changes of role.
@NullMarked
package io.skerry.mirror;

import org.jspecify.annotations.NullMarked;
