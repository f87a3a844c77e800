images: [{name: web, newTag: v1}]
