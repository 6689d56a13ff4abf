package org.apache.kafka.common.test;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.mockito.Mockito;

/**
 * The authorizer of a node in another process, accessed with an admin client. If the node cannot
 * load a test's own principal builder, the principal `Group:client` of that builder is
 * `User:ANONYMOUS` there, and is replaced in the entries.
 */
final class AclsByAdmin {
    private static final String BUILT = "Group:client";
    private static final String UNBUILT = "User:ANONYMOUS";

    private final Admin admin;
    private final boolean hasBuilder;

    private AclsByAdmin(Admin admin, boolean hasBuilder) {
        this.admin = admin;
        this.hasBuilder = hasBuilder;
    }

    static Plugin<Authorizer> plugin(Admin admin, boolean hasBuilder) {
        AclsByAdmin acls = new AclsByAdmin(admin, hasBuilder);
        Authorizer authorizer = Mockito.mock(Authorizer.class, call -> switch (call.getMethod().getName()) {
            case "createAcls" -> acls.create(call.getArgument(1));
            case "deleteAcls" -> acls.delete(call.getArgument(1));
            case "acls" -> acls.list(call.getArgument(0));
            case "toString" -> "external authorizer";
            default -> KafkaClusterTestKit.abort("Authorizer", call.getMethod().getName());
        });
        return Plugin.wrapInstance(authorizer, null, "authorizer.class.name");
    }

    private Object create(List<AclBinding> bindings) throws Exception {
        admin.createAcls(bindings.stream().map(one -> renamed(one, this::atNode)).toList()).all().get(10, TimeUnit.SECONDS);
        return bindings.stream().map(one -> CompletableFuture.completedFuture(AclCreateResult.SUCCESS)).toList();
    }

    private Object delete(List<AclBindingFilter> filters) throws Exception {
        admin.deleteAcls(filters.stream().map(this::atNode).toList()).all().get(10, TimeUnit.SECONDS);
        return filters.stream().map(one -> CompletableFuture.completedFuture(new AclDeleteResult(List.of()))).toList();
    }

    private Object list(AclBindingFilter filter) throws Exception {
        Collection<AclBinding> found = admin.describeAcls(atNode(filter)).values().get(10, TimeUnit.SECONDS);
        return found.stream().map(one -> renamed(one, this::atTest)).collect(Collectors.toList());
    }

    private static AclBinding renamed(AclBinding binding, UnaryOperator<String> rename) {
        AccessControlEntry entry = binding.entry();
        return new AclBinding(binding.pattern(),
            new AccessControlEntry(rename.apply(entry.principal()), entry.host(), entry.operation(), entry.permissionType()));
    }

    private AclBindingFilter atNode(AclBindingFilter filter) {
        AccessControlEntryFilter entry = filter.entryFilter();
        return new AclBindingFilter(filter.patternFilter(),
            new AccessControlEntryFilter(atNode(entry.principal()), entry.host(), entry.operation(), entry.permissionType()));
    }

    private String atNode(String principal) {
        return BUILT.equals(principal) && !hasBuilder ? UNBUILT : principal;
    }

    private String atTest(String principal) {
        return UNBUILT.equals(principal) && !hasBuilder ? BUILT : principal;
    }
}
