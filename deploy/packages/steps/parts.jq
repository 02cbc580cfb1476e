# Maven's bill of materials, cut down to the jars of one package ($name), with their hashes as shipped ($sums) and the version of
# its runtime ($java), which is empty if it has none.
def jar: "\(.name)-\(.version)\(.purl | (capture("classifier=(?<it>[^&]+)") | "-" + .it) // "").jar";

($sums | split("\n") | map(select(. != "") | {key: .[66:], value: .[:64]}) | from_entries) as $hashes
| "pkg:generic/openjdk@\($java)" as $runtime
# Maven describes the module that depends on all others. It becomes a component of the package.
| .metadata.component as $top
| "pkg:generic/\($name)@\($top.version)" as $whole
| .metadata.component = ($top | {type, version, licenses, "bom-ref": $whole, name: $name, purl: $whole})
| .components += [$top | .type = "library"]
| (($hashes | keys) - [.components[] | jar]) as $unknown
| if $unknown != [] then error("the bill of materials does not know \($unknown)") else . end
| .components |= map(select($hashes[jar]) | .hashes = [{alg: "SHA-256", content: $hashes[jar]}])
| [.components[] | select(.licenses | length == 0) | .purl] as $unlicensed
| if $unlicensed != [] then error("no licence is known of \($unlicensed)") else . end
| .components += [select($java != "") | {type: "platform", "bom-ref": $runtime, name: "openjdk", version: $java, purl: $runtime,
    licenses: [{expression: "GPL-2.0-only WITH Classpath-exception-2.0"}]}]
| [.components[]["bom-ref"]] as $kept
| .dependencies |= map(select(.ref | IN($kept[])) | .dependsOn = [.dependsOn[]? | select(IN($kept[]))])
# In a package without the test tools, the command line is the module that depends on all others. In the testkit, the server is.
| first(($top.name, "omnirelay-cli", "meshkit-server") as $wanted | .components[] | select(.name == $wanted)) as $root
| .dependencies += [{ref: $whole, dependsOn: [$root["bom-ref"], ($runtime | select(IN($kept[])))]}]
| del((.metadata.component, .components[]) | .licenses[]? | select(.license) | .license.text)
