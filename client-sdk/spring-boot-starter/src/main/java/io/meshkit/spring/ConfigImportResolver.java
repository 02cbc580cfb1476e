package io.meshkit.spring;

import io.meshkit.api.ConfigReleases;
import io.meshkit.spring.internal.config.FilePathBinding;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Resolves a {@code meshkit:NAME} entry in {@code spring.config.import} to the registry's config document NAME, plus
 * {@code NAME-PROFILE} for each profile. It waits until the profiles are known, because a profile may configure the
 * registry's address.
 */
final class ConfigImportResolver implements ConfigDataLocationResolver<ConfigImport> {
    static final String PREFIX = "meshkit:";

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    @Override
    public List<ConfigImport> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        // Nothing is resolved before the profiles are known; see resolveProfileSpecific.
        return List.of();
    }

    @Override
    public List<ConfigImport> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        Binder binder = context.getBinder();
        String requestedName = location.getNonPrefixedValue(PREFIX);
        if (!MeshKitEnabled.isEnabled(binder)) {
            // MeshKit is disabled. Return a placeholder, because without any
            // resource Spring Boot would fail an import that is not optional.
            return List.of(new ConfigImport(
                    List.of(requestedName),
                    location.isOptional(),
                    false,
                    new Binder(List.of()).bindOrCreate("meshkit", MeshKitProperties.class),
                    ConfigImportProperties.DISABLED,
                    null,
                    ConfigReleases::current));
        }
        String name = requestedName.isEmpty()
                ? binder.bind("spring.application.name", String.class).orElse("")
                : requestedName;
        if (!PeerDescription.ID.matcher(name).matches()) {
            throw new MeshKitSettingException(
                    "spring.config.import: " + location + " does not specify a valid config document name.",
                    "Use meshkit:NAME, where NAME is " + PeerDescription.ID_SYNTAX
                            + ". Separate several imports with commas. Without a name, spring.application.name is"
                            + " used.",
                    null);
        }
        List<String> documents = new ArrayList<>(List.of(name));
        profiles.getAccepted().stream()
                .map(profile -> name + "-" + profile)
                .filter(PeerDescription.ID.asMatchPredicate())
                .forEach(documents::add);
        ConfigImportProperties settings = bind(context, "meshkit.config", ConfigImportProperties.class);
        return List.of(new ConfigImport(
                documents,
                location.isOptional(),
                profiles.getActive().isEmpty(),
                TestRegistryOverride.apply(bind(context, "meshkit", MeshKitProperties.class), binder),
                settings,
                binder.bind(RefreshVersions.KEY, RefreshVersions.class).orElse(null),
                // An application that does not follow changes would keep a candidate after it was withdrawn.
                settings.followsChanges()
                        ? PeerDescription.instanceIdentity(binder)::select
                        : ConfigReleases::current));
    }

    private static <T> T bind(ConfigDataLocationResolverContext context, String prefix, Class<T> type) {
        return context.getBinder().bindOrCreate(prefix, Bindable.of(type), new FilePathBinding(BindHandler.DEFAULT));
    }
}
