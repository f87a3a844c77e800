configMapGenerator: [{name: texts, files: [parcel.avsc], options: {disableNameSuffixHash: true}}]
