images: [{name: web, newTag: v2}]
