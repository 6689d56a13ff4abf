import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.FeatureVersion;
import org.apache.kafka.server.common.MetadataVersion;

/** Prints the errors, feature levels, admin operations and settings of a release, as name, tab and value. */
public class ReleaseFacts {
    /** Found by reflection, because not all of their definitions are public. */
    private static final List<String> SETTINGS = List.of(
        "org.apache.kafka.server.config.AbstractKafkaConfig",
        "org.apache.kafka.storage.internals.log.LogConfig",
        "org.apache.kafka.coordinator.group.GroupConfig",
        "org.apache.kafka.clients.producer.ProducerConfig",
        "org.apache.kafka.clients.consumer.ConsumerConfig",
        "org.apache.kafka.clients.admin.AdminClientConfig",
        "org.apache.kafka.streams.StreamsConfig");

    public static void main(String[] arguments) throws Exception {
        for (Errors error : Errors.values()) print("error " + error.code(), error.name());
        for (MetadataVersion version : MetadataVersion.values()) {
            print("feature metadata.version=" + version.featureLevel(), version.version()
                + (version.didMetadataChange() ? ", changes records" : "")
                + (version.isProduction() ? "" : ", in development"));
        }
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            for (FeatureVersion level : feature.featureVersions()) {
                print("feature " + feature.featureName() + "=" + level.featureLevel(),
                    "default since " + level.bootstrapMetadataVersion());
            }
        }
        for (Method method : Admin.class.getMethods()) print("admin " + method.getName(), "");
        for (String name : SETTINGS) settings(Class.forName(name));
    }

    private static void settings(Class<?> holder) throws Exception {
        for (Field field : holder.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) || !field.getName().startsWith("CONFIG")) continue;
            field.setAccessible(true);
            if (!(field.get(null) instanceof ConfigDef definitions)) continue;
            for (ConfigDef.ConfigKey key : definitions.configKeys().values()) {
                String fallback = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : "none";
                // A validator without a text of its own prints its address.
                String valid = key.validator == null ? "" : ", valid " + key.validator.toString().replaceAll(".*@\\w+$", "by code");
                print("setting " + holder.getSimpleName() + " " + key.name, key.type + ", default " + fallback + valid);
            }
        }
    }

    private static void print(String name, String value) {
        System.out.println(name + "\t" + value);
    }
}
